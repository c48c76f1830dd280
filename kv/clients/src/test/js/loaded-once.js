// Runs job queues that cannot recover from NOSCRIPT: BullMQ's flows, and Bee-Queue.
// usage: loaded-once.js flows|bees PORT...   prints "added ID" and "done ID", and adds jobs until stdin ends
// The nodes at the first two ports must stay up.
const assert = require('node:assert/strict');
const {setTimeout: pause} = require('node:timers/promises');
const BeeQueue = require('bee-queue');
const {FlowProducer, Worker} = require('bullmq');

const done = new Set();

function finish(id) {
  done.add(id);
  console.log('done', id);
}

// A slow election may fail a call, and so may the connection that Sentinel has led to the killed node.
function check(error) {
  if (!/UNAVAILABLE|UNKNOWN|ECONN|EPIPE|Connection is closed/.test(error.message)) {
    console.error(error);
    process.exit(1);
  }
}

// Each of these starts a worker, and returns functions that add a job and give its id.
async function flows(nodes) {
  const queueName = 'flows';
  new Worker(queueName, async job => {
    if (job.name === 'parent') {
      assert.deepEqual(Object.values(await job.getChildrenValues()).sort(), ['a', 'b']);
    }
    return job.name;
  }, {connection: nodes[1], concurrency: 8}).on('error', check).on('failed', (job, error) => check(error))
    .on('completed', job => job.name === 'parent' && finish(job.id));
  const flow = {name: 'parent', queueName, children: ['a', 'b'].map(name => ({name, queueName}))};
  return [nodes[0], nodes[1], {name: 'mymaster', sentinels: nodes}].map(connection => {
    const producer = new FlowProducer({connection}).on('error', check);
    return async () => (await producer.add(flow)).job.id;
  });
}

async function bees(nodes) {
  const queues = [];
  // The second queue asks SCRIPT EXISTS when the leader already has the scripts of the first.
  for (const redis of nodes.slice(0, 2)) {
    queues.push(await new BeeQueue('bees', {redis}).on('error', check).ready());
  }
  queues[1].on('succeeded', job => finish(job.id)).process(4, async () => {});
  return queues.reverse().map(queue => async () => (await queue.createJob({}).save()).id);
}

async function main(program, ...ports) {
  const producers = await {flows, bees}[program](ports.map(port => ({host: '127.0.0.1', port: Number(port)})));
  let adds = true;
  process.stdin.on('end', () => adds = false).resume();
  const added = [];
  while (adds) {
    for (const add of producers) {
      await add().then(id => {
        added.push(id);
        console.log('added', id);
      }, check);
      await pause(30);
    }
  }
  while (!added.every(id => done.has(id))) {
    await pause(50);
  }
}

main(...process.argv.slice(2)).then(() => process.exit(0));
