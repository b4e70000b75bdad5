const GO_CHECK = '\tif err != nil {\n\t\tlog.Fatal(err)\n\t}';
const GO_START = `\tctx := context.Background()\n\tjs, err := jetstream.New(nc)\n${GO_CHECK}`;

/** What follows the connection in the samples for buckets. Each makes a bucket of its own, so that no real value is overwritten. */
export const BUCKET_SNIPPETS = {
  cli: {
    kv: `nats kv add sample-cli
nats kv put sample-cli greeting hello
nats kv get sample-cli greeting --raw`,
    object: `nats object add sample-cli
echo hello | nats object put sample-cli --name greeting.txt --force
nats object get sample-cli greeting.txt`,
  },
  java: {
    kv: `      nc.keyValueManagement().create(KeyValueConfiguration.builder().name("sample-java").build());
      KeyValue kv = nc.keyValue("sample-java");
      kv.put("greeting", "hello".getBytes(UTF_8));
      System.out.println(kv.get("greeting").getValueAsString());`,
    object: `      nc.objectStoreManagement().create(ObjectStoreConfiguration.builder("sample-java").build());
      ObjectStore store = nc.objectStore("sample-java");
      store.put("greeting.txt", "hello".getBytes(UTF_8));
      store.get("greeting.txt", System.out);`,
  },
  javascript: {
    kv: `const kv = await new Kvm(nc).create('sample-javascript');
await kv.put('greeting', 'hello');
console.log((await kv.get('greeting')).string());
await nc.drain();`,
    object: `const store = await new Objm(nc).create('sample-javascript');
await store.putBlob({ name: 'greeting.txt' }, new TextEncoder().encode('hello'));
console.log(new TextDecoder().decode(await store.getBlob('greeting.txt')));
await nc.drain();`,
  },
  go: {
    kv: `${GO_START}
\tkv, err := js.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: "sample-go"})
${GO_CHECK}
\t_, err = kv.PutString(ctx, "greeting", "hello")
${GO_CHECK}
\tentry, err := kv.Get(ctx, "greeting")
${GO_CHECK}
\tlog.Println(string(entry.Value()))`,
    object: `${GO_START}
\tstore, err := js.CreateObjectStore(ctx, jetstream.ObjectStoreConfig{Bucket: "sample-go"})
${GO_CHECK}
\t_, err = store.PutString(ctx, "greeting.txt", "hello")
${GO_CHECK}
\ttext, err := store.GetString(ctx, "greeting.txt")
${GO_CHECK}
\tlog.Println(text)`,
  },
  python: {
    kv: `    kv = await nc.jetstream().create_key_value(bucket="sample-python")
    await kv.put("greeting", b"hello")
    print((await kv.get("greeting")).value.decode())`,
    object: `    store = await nc.jetstream().create_object_store("sample-python")
    await store.put("greeting.txt", b"hello")
    print((await store.get("greeting.txt")).data.decode())`,
  },
};
