/* An unset variable, an empty list or a failed lookup must never make a change take more than was chosen. */
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, reject } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { actionPermissions } from '@litebus/operations'
import { run } from '../../../../packages/cli/src/index.ts'
import { programCommands } from '../../../../packages/cli/test/program-commands.ts'
import { by } from '../../../support/operations/in-memory.ts'
import { openInstallation } from '../../../support/operations/installation.ts'
import { eventually } from '../../../support/services/eventually.ts'
import { operatorOf } from '../../../support/workflows/operator.ts'
import { signalsOf } from '../../../support/operations/one-action.ts'

const bad = defineContract<null>({ name: 'bad', version: 1 })
const good = defineContract<null>({ name: 'good', version: 1 })
const paid = defineContract<null>({ name: 'paid', version: 1 })
const flow = defineJob<null>({ name: 'flow', version: 1 })
const dayMs = 86_400_000

/**
 * For each command that changes something, a line that would. Each `$NAME` is a part of its selection. A new command needs an entry.
 * The service has nothing for the commands in `withoutPlan`, or they have no dry run.
 */
const lines: Readonly<Record<string, string>> = {
  'run-now': '$DELAYED --contract good --why delayed',
  cancel: '$DELAYED --contract good',
  skip: '$DEAD --contract bad',
  rerun: '$DONE --contract good --send-nothing',
  purge: '$DEAD --state dead-letter',
  erase: '--key $KEY --tenant $TENANT',
  correct: '$DEAD --file FILE',
  signal: '$WAITING --contract flow --signal paid --signal-version 1 --file FILE',
  send: '$CONTRACT null',
  'move-timer': '$KEY --to now',
  'cancel-timer': '$KEY',
  'end-saga': '$KEY',
  'run-schedule': '$CONTRACT',
  unsubscribe: '$CONTRACT',
  acknowledge: '$CONTRACT',
  pause: '$GROUP --no-wait',
  resume: '$GROUP --no-wait',
  'set-limits': '$GROUP --concurrency 1 --no-wait',
  'reset-limits': '$GROUP --no-wait',
  redrive: '$DEAD --contract bad --watch 0',
  'dead-letters redrive': '$DEAD --contract bad --watch 0',
  'dead-letters purge': '$DEAD --contract bad',
  replay: '--to $GROUP --contract good --watch 0',
  'partitions split': '$GROUP copy',
  'partitions forget': '$GROUP $TENANT',
  'partitions remove': '$GROUP',
  'transport purge': '$GROUP',
  'transport remove': '$GROUP',
}
const withoutPlan =
  /^(?:send|end-saga|run-schedule|unsubscribe|acknowledge|pause|resume|(?:re)?set-limits|partitions .*|transport .*)$/u

const commands = await programCommands()
const changes = [...commands].filter(([, options]) => options.includes('reason'))
/** The options that select, in lists as in changes. */
const filters = new Set(
  [
    ...['messages', 'dead-letters list'].flatMap((name) => commands.get(name) ?? []),
    'correlation-id',
    'stream',
    'resume',
  ].filter((name) => !['outbox', 'ids'].includes(name)),
)

/** A stopped service with messages in each state. All have a tenant and a key, so that empty ones match none of them. */
async function openService() {
  const billing = await openInstallation()
  const { storage, scope } = billing
  const bus = await billing.start({
    handlers: [
      defineHandler({ contract: bad, handle: () => reject({ code: 'NO' }) }),
      defineHandler({ contract: good, handle: () => undefined }),
      defineWorkflow({
        contract: flow,
        onCancel: 'stop',
        onWait: 'holdKey',
        async handle(_, { step, receive }) {
          await step('open', () => 1)
          await receive('payment', paid, { timeoutMs: dayMs })
        },
      }),
    ],
  })
  const tenantId = 'acme'
  const values = {
    $DEAD: (await bus.send(bad, null, { tenantId, orderingKey: 'ada' })).id,
    $DONE: (await bus.send(good, null, { tenantId, orderingKey: 'bob' })).id,
    $DELAYED: (await bus.send(good, null, { tenantId, orderingKey: 'eve', afterMs: dayMs })).id,
    $WAITING: (await bus.send(flow, null, { tenantId, orderingKey: 'joe' })).id,
    ...{ $KEY: 'ada', $TENANT: tenantId, $CONTRACT: 'good', $GROUP: 'default' },
  }
  await bus.schedule(good, null, { key: 'ada', tenantId, afterMs: dayMs })
  const operator = operatorOf(storage)
  await eventually(
    async () => {
      const { items } = await operator.operations.messages({
        ids: [values.$DEAD, values.$DONE, values.$WAITING],
      })
      expect(items.map(({ message }) => message.outcome ?? message.step?.activity).sort()).toEqual([
        'failed',
        'signal',
        'succeeded',
      ])
    },
    { expectation: 'the states of the messages' },
  )
  await bus.stop()
  const event = { contractName: 'good', contractVersion: 1, topic: 'stream:goods', body: Buffer.from('null') }
  await storage.outbox.append([{ id: uuidV7(), tenantId, ...event }])
  const { envelopes } = await storage.outbox.lease({
    owner: 'relay',
    limit: 1,
    leaseMs: dayMs,
    maxAttempts: 1,
  })
  await storage.outbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
  const file = join(scope.use(await mkdtempDisposable(join(tmpdir(), 'litebus-'))).path, 'payload.json')
  await writeFile(file, 'null')
  const env = {
    LITEBUS_DATABASE_URL: billing.url,
    LITEBUS_SERVICE: 'billing',
    LITEBUS_APPLICATION_USERS: 'app',
    USER: 'on-call',
  }
  return {
    ...billing,
    ...operator,
    /** Runs a command as an operator who types whatever number it asks for. */
    async type(words: readonly string[]) {
      const said: string[] = []
      const print = (text: string) => void said.push(text)
      const args = words.map((word) => ({ ...values, FILE: file })[word] ?? word)
      const ask = (question: string) => Promise.resolve(/\d+/u.exec(question)?.[0])
      const code = await run(args, { out: print, err: print, isInteractive: true, ask, env })
      return { code, said: said.join('\n') }
    },
    /** All rows of all tables, except the records of erasures and replays, which also exist for one that has found nothing. */
    async content() {
      const { rows } =
        await billing.sql(`select tablename, query_to_xml(format('select t::text from %I t where t::text !~ '',(erase|replay),'' order by 1', tablename), false, true, '')::text
        from pg_tables where schemaname = current_schema() and tablename not in ('replay', 'action_claim') order by 1`)
      return rows as unknown[]
    },
  }
}

let service: Awaited<ReturnType<typeof openService>>
let content: unknown[]
beforeAll(async () => {
  service = await openService()
})
beforeEach(async () => {
  content = await service.content()
})
afterAll(() => service[Symbol.asyncDispose]())

it('has a line for each command that changes something', () => {
  expect(Object.keys(lines).sort()).toEqual(changes.map(([name]) => name).sort())
})

it.each(Object.entries(lines).filter(([name]) => !withoutPlan.test(name)))(
  'the complete line of %s selects something',
  async (name, line) => {
    expect(await service.type(`${name} ${line} --dry-run`.split(' '))).toEqual({
      code: 0,
      said: expect.stringMatching(/^(?:1 |Rows to erase.*: 1)|inbox +bad/mu),
    })
  },
)

it.each(changes)('%s changes nothing if a part of its selection is empty', async (name, options) => {
  const command = name.split(' ')
  const words = lines[name]?.split(' ') ?? []
  const reason = ['--reason', 'test']
  const selecting = options.filter((option) => filters.has(option) && !words.includes(`--${option}`))
  const variants = [
    // The shell removes an empty word, unless it is quoted.
    ...words.flatMap((word, index) =>
      word.startsWith('$') ? [words.toSpliced(index, 1), words.with(index, '')] : [],
    ),
    ...selecting.map((option) => [...words, `--${option}`]),
    // An empty tenant stands for none, and an empty id beside others is a blank line of a list.
    ...selecting
      .filter((option) => !(name === 'send' && option === 'tenant') && option !== 'message')
      .map((option) => [...words, `--${option}`, '']),
    [...words, '--approver'],
  ]
  for (const variant of variants) {
    await service.type([...command, ...variant, ...reason])
    expect([variant, await service.content()]).toEqual([variant, content])
  }
  if (options.includes('dry-run')) await service.type([...command, ...words, '--reason', '--dry-run'])
  expect(await service.content()).toEqual(content)
})

describe('in code', () => {
  const ofMessages = [
    'ids',
    'state',
    'outcome',
    'group',
    'contract',
    'tenant',
    'orderingKey',
    'step',
    'error',
    'why',
    'activity',
    'encryptionKey',
    'payload',
    'from',
    'before',
    'handledFrom',
    'handledBefore',
  ]
  const ofStores = [
    'ids',
    'states',
    'contracts',
    'tenants',
    'groups',
    'orderingKey',
    'failureCode',
    'createdFrom',
    'createdBefore',
  ]
  const ofLetters = [
    'messageIds',
    'contracts',
    'tenants',
    'handlerGroups',
    'orderingKeys',
    'errors',
    'causes',
    'places',
    'from',
    'before',
  ]
  const ofOneObject = ['correct', 'moveTimer', 'cancelTimer', 'endSaga', 'runSchedule', 'unsubscribe']
  const signal = { signal: 'paid', version: 1, body: 'null' }
  type Call = (more: object) => Promise<unknown>
  const calls: readonly (readonly [string, readonly string[], Call])[] = [
    ...Object.keys(actionPermissions)
      .filter(
        (action) =>
          ![...ofOneObject, 'rerun', 'signal', 'send', 'replay', 'setLimits', 'resetLimits'].includes(action),
      )
      .map(
        (action) =>
          [
            action,
            ofMessages,
            (more) => service.operations.act({ action: action as 'cancel', group: 'default', ...more }, by),
          ] satisfies [string, string[], Call],
      ),
    ['rerun', ofMessages, (more) => service.reruns.act({ group: 'default', sends: [], ...more }, by)],
    [
      'rerun from a step',
      ofMessages,
      (more) => service.stepReruns.act({ group: 'default', fromStep: 'open', ...more }, by),
    ],
    [
      'signal',
      [...ofMessages, 'id'],
      (more) =>
        signalsOf({ storage: service.storage, credentials: { application: ['app'] } }).act(
          { group: 'default', ...signal, ...more },
          by,
        ),
    ],
    [
      'erase',
      ['tenant', 'orderingKey', 'correlationId', 'ids', 'encryptionKey'],
      (more) => service.operations.erase({ tenant: 'acme', ...more }, by),
    ],
    ['pause', ['group', 'contract'], (more) => service.operations.pause({ ...by, ...more })],
    ['resume', ['group', 'contract'], (more) => service.operations.resume({ ...by, ...more })],
    [
      'replay',
      ['to', 'group', 'ids', 'streams', 'contracts', 'tenants', 'orderingKeys', 'from', 'before'],
      (more) => service.operations.replay({ ...by, to: 'orders', idleTimeoutMs: 1, ...more }),
    ],
    ['redrive', ofLetters, (more) => service.redrive(more)],
    ['requeue of a store', ofStores, (more) => service.storage.inbox.requeue(more)],
    ['purge of a store', ofStores, (more) => service.storage.inbox.purge({ states: ['parked'], ...more })],
    ['query of a store', ofStores, (more) => service.storage.inbox.query(more)],
    ['messages', ofMessages, (more) => service.operations.messages(more)],
    ['counts', ofMessages, (more) => service.operations.counts('tenant', more)],
    ['heldKeys', ['tenant', 'orderingKey'], (more) => service.operations.heldKeys(more)],
    ['blockedKeys', ['tenant', 'orderingKey'], (more) => service.operations.blockedKeys(more)],
    ['timers', ['tenant', 'key', 'contract'], (more) => service.operations.timers(more)],
    ['sagas', ['tenant', 'key', 'saga'], (more) => service.operations.sagas(more)],
    ['pastFailures', ['ids', 'contract'], (more) => service.operations.pastFailures('inbox', more)],
  ]

  it.each(calls)(
    '%s refuses an undefined filter, and changes nothing for an empty one',
    async (_, names, call) => {
      for (const name of names) {
        await expect(call({ [name]: undefined })).rejects.toMatchObject({ code: 'ARGUMENT_INVALID' })
        await call({ [name]: name.endsWith('s') ? [] : '' }).catch(() => undefined)
        expect([name, await service.content()]).toEqual([name, content])
      }
    },
  )
})
