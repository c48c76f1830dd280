// Uses redlock and rate-limiter-flexible at the port in the first argument.
const assert = require('node:assert/strict');
const Redis = require('ioredis');
const Redlock = require('redlock');
const { RateLimiterRedis } = require('rate-limiter-flexible');

const LEASE_MS = 600_000;

async function main() {
  const client = new Redis(Number(process.argv[2]), '127.0.0.1');

  const redlock = new Redlock([client], { retryCount: 0 });
  const lock = await redlock.lock(['js-a', 'js-b'], LEASE_MS);
  await assert.rejects(redlock.lock('js-b', LEASE_MS), { name: 'LockError' });
  await lock.extend(2 * LEASE_MS);
  assert.ok(await client.pttl('js-a') > LEASE_MS);
  await lock.unlock();
  assert.equal(await client.exists('js-a', 'js-b'), 0);

  const limiter = new RateLimiterRedis({ storeClient: client, points: 10, duration: 600 });
  const calls = await Promise.allSettled(Array.from({ length: 30 }, () => limiter.consume('user')));
  assert.equal(calls.filter(call => call.status === 'fulfilled').length, 10);
  assert.equal((await limiter.get('user')).consumedPoints, 30);

  await client.quit();
}

main();
