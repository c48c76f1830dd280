// Runs BullMQ.
// usage: bullmq.js features PORT
//        bullmq.js failover QUEUE PORT...   prints "added ID" and "done ID", and adds jobs until stdin ends
//        bullmq.js rate QUEUE PORT JOBS     prints the jobs a second, from the first add to the last completion
const assert = require('node:assert/strict');
const {setTimeout: pause} = require('node:timers/promises');
const {FlowProducer, Queue, QueueEvents, Worker} = require('bullmq');

const at = port => ({host: '127.0.0.1', port: Number(port)});
const times = (count, make) => Array.from({length: count}, (_, i) => make(i));
const ignore = () => {}; // a lost connection also shows in the commands that fail

async function features(port) {
  const connection = at(port);
  const queue = new Queue('features', {connection});
  const events = new QueueEvents('features', {connection});
  await events.waitUntilReady();
  const late = await queue.add('late', {}, {priority: 9});
  await queue.add('early', {}, {priority: 1, deduplication: {id: 'once'}});
  await queue.add('twin', {}, {priority: 1, deduplication: {id: 'once'}});

  const order = [];
  const worker = new Worker('features', async job => {
    order.push(job.name);
    await job.updateProgress(50);
    assert.ok(job.name !== 'fails' && (job.name !== 'flaky' || job.attemptsMade > 0), 'planned');
    return job.name === 'parent' ? Object.values(await job.getChildrenValues()).sort() : job.name;
  }, {connection});
  await late.waitUntilFinished(events);
  assert.deepEqual(order, ['early', 'late']);

  const finish = async (name, options) => (await queue.add(name, {}, options)).waitUntilFinished(events);
  assert.equal(await finish('delayed', {delay: 200}), 'delayed');
  assert.equal(await finish('flaky', {attempts: 2, backoff: 50}), 'flaky');
  await assert.rejects(finish('fails'), /planned/);
  const flow = await new FlowProducer({connection})
    .add({name: 'parent', queueName: 'features', children: ['a', 'b'].map(name => ({name, queueName: 'features'}))});
  assert.deepEqual(await flow.job.waitUntilFinished(events), ['a', 'b']);
  assert.deepEqual(await queue.getJobCounts('completed', 'failed'), {completed: 7, failed: 1});

  const repeated = new Promise(resolve => worker.on('completed', () => order.at(-2) === 'tick' && resolve()));
  await queue.upsertJobScheduler('tick', {every: 200});
  await repeated;
  await worker.close();
  await queue.trimEvents(3);
  await queue.obliterate({force: true});
  assert.equal(await queue.getJob(late.id), undefined);
}

async function failover(name, ...ports) {
  const connection = {name: 'mymaster', sentinels: ports.map(at)};
  const queue = new Queue(name, {connection}).on('error', ignore);
  // A job whose reply died with the leader is found as stalled, by default after a minute.
  new Worker(name, async job => console.log('done', job.id),
    {connection, concurrency: 4, lockDuration: 6000, stalledInterval: 2000, maxStalledCount: 100}).on('error', ignore);
  const announced = new Set();
  new QueueEvents(name, {connection, lastEventId: '0'}).on('error', ignore)
    .on('completed', ({jobId}) => announced.add(jobId));

  let adds = true;
  process.stdin.on('end', () => adds = false).resume();
  const added = [];
  while (adds) {
    await queue.add('job', {}).then(job => {
      added.push(job.id);
      console.log('added', job.id);
    }, ignore);
    await pause(10);
  }
  while (!added.every(id => announced.has(id))) {
    await pause(50);
  }
}

async function rate(name, port, count) {
  const connection = at(port);
  const queue = new Queue(name, {connection});
  const workers = times(4, () => new Worker(name, async () => {}, {connection, concurrency: 4}));
  await Promise.all([queue, ...workers].map(part => part.waitUntilReady()));
  let toAdd = Number(count);
  let toComplete = toAdd;
  const completed = new Promise((resolve, reject) => workers.forEach(
    worker => worker.on('completed', () => --toComplete === 0 && resolve()).on('error', reject)));
  const start = performance.now();
  await Promise.all([completed, ...times(16, async () => {
    while (toAdd-- > 0) {
      await queue.add('job', {n: toAdd}, {removeOnComplete: true});
    }
  })]);
  console.log(Math.round(1000 * count / (performance.now() - start)));
}

const [mode, ...rest] = process.argv.slice(2);
({features, failover, rate})[mode](...rest).then(() => process.exit(0));
