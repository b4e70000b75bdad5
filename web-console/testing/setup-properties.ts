import * as fc from 'fast-check';

// Every run tries the same inputs, so a failure can be repeated. PROPERTY_SEED and PROPERTY_RUNS search further.
fc.configureGlobal({ seed: Number(process.env.PROPERTY_SEED ?? 1), numRuns: Number(process.env.PROPERTY_RUNS ?? 500) });
