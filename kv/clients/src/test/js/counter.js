// Increments the key on each line of stdin, and prints the sum or the error.
// usage: counter.js ioredis|node-redis sentinel|node once|defaults PORT...
const readline = require('node:readline');

const [library, discovery, retries, ...ports] = process.argv.slice(2);
const nodes = ports.map(port => ({host: '127.0.0.1', port: Number(port)}));
const once = retries === 'once';
const name = 'mymaster';
const ignore = () => {}; // a lost connection also shows in the commands that fail

function ioredis() {
  const Redis = require('ioredis');
  return new Redis({
    ...(discovery === 'sentinel' ? {name, sentinels: nodes} : nodes[0]),
    ...(once && {autoResendUnfulfilledCommands: false}),
  }).on('error', ignore);
}

function nodeRedis() {
  const {createClient, createSentinel} = require('redis');
  const client = discovery === 'sentinel'
    ? createSentinel({name, sentinelRootNodes: nodes, ...(once && {maxCommandRediscovers: 0})})
    : createClient({socket: nodes[0]});
  return client.on('error', ignore).connect();
}

const connected = library === 'ioredis' ? ioredis() : nodeRedis();
readline.createInterface({input: process.stdin})
  .on('line', async key => {
    const client = await connected;
    console.log(String(await client.incr(key).catch(error => JSON.stringify(String(error)))));
  })
  .on('close', () => process.exit(0));
