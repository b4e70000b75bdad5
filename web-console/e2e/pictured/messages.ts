import { A, opens, type Shot } from './shot';

export const MESSAGES: readonly Shot[] = [
  { name: 'publish-and-watch', path: `${A}/messages` },
  { name: 'stream-republish', path: `${A}/streams/ORDERS`, act: opens('Republish') },
  { name: 'stream-export', path: `${A}/streams/ORDERS`, act: opens('Export') },
];
