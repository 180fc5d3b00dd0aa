// The client program for KafkaJS. application.py describes its input and output.
import { createInterface } from 'node:readline';
import kafkajs from 'kafkajs';

const { KAFKA_BOOTSTRAP_SERVERS = '', TOPIC: topic = '', ACKS, COMPRESSION } = process.env;
const kafka = new kafkajs.Kafka({
  brokers: KAFKA_BOOTSTRAP_SERVERS.split(','),
  logCreator: () => (entry) => console.error(JSON.stringify(entry.log)),
});
const producer = kafka.producer();
const consumer = kafka.consumer({ groupId: `${topic}-readers` });
const acks = ACKS && ACKS !== 'all' ? Number(ACKS) : undefined;
const compression = COMPRESSION === 'gzip' ? kafkajs.CompressionTypes.GZIP : undefined;

await Promise.all([producer.connect(), consumer.connect()]);
await consumer.subscribe({ topic, fromBeginning: true });
const joined = consumer.run({
  eachMessage: async ({ partition, message }) => {
    const headers = Object.entries(message.headers ?? {}).map((pair) => pair.join('='));
    console.log(`read ${message.key} ${message.value} ${headers.join(',')} ${partition}`);
  },
});
console.log('ready');
for await (const line of createInterface({ input: process.stdin })) {
  const [key, value, pairs] = line.split(' ');
  const headers = Object.fromEntries(pairs.split(',').map((pair) => pair.split('=')));
  producer.send({ topic, acks, compression, messages: [{ key, value, headers }] }).then(
    () => console.log(`acknowledged ${key}`),
    (error) => console.log(`failed ${key} ${error}`),
  );
}
await joined;
await Promise.all([producer.disconnect(), consumer.disconnect()]);
process.exit(0); // the timers of retries would keep the process alive
