import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger, type MessageContract } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { amqpTransport } from '@litebus/transport-amqp'
import pg from 'pg'
import { commandsOf, runLine } from '../../../support/operations/runbook.ts'
import { columnsContaining } from '../../../support/payloads/byte-search.ts'
import { keys, secret } from '../../../support/payloads/keys.ts'
import { journalSaga, opened, work } from '../../../support/sagas/journal-saga.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, until } from '../../../support/services/eventually.ts'

const command = (name: string) => defineContract<string>({ name, version: 1 })
const [signUp, remind] = [command('sign-up'), command('remind')]
const day = 86_400_000

await describeWithServices(
  'under live traffic, the runbook',
  ['postgres', 'rabbitmq'],
  ({ postgres, rabbitmq }) => {
    async function open() {
      const scope = new AsyncDisposableStack()
      const vhost = scope.use(await rabbitmq.createVhost())
      const prefix = vhost.prefix.replaceAll(/[^a-z\d]/gu, '')
      const { url } = scope.use(await postgres.createDatabase())
      const pool = scope.adopt(new pg.Pool({ connectionString: url, max: 2 }), (one) => one.end())
      await pool.query('create table ledger (entry text)')
      const env = {
        LITEBUS_DATABASE_URL: url,
        LITEBUS_SERVICE: `${prefix}billing`,
        LITEBUS_APPLICATION_USERS: 'app',
        USER: 'ann',
      }
      const ledger = async () =>
        (await pool.query<{ entry: string }>('select entry from ledger')).rows
          .map(({ entry }) => entry)
          .sort()
      return Object.assign(scope, {
        url,
        ledger,
        registered: defineContract<string>({ name: 'registered', version: 1, stream: `${prefix}accounts` }),
        async start(service: string, options: Partial<BusOptions<unknown>>) {
          const transport = amqpTransport({ url: vhost.url, logger })
          const bus = scope.use(
            createBus<unknown>({
              service: prefix + service,
              storage: postgresStorage({ connection: url, logger }),
              transport,
              logger,
              ...options,
            }),
          )
          await bus.start()
          return bus
        },
        booking: (contract: MessageContract<string>) =>
          defineHandler({
            contract,
            handle: async (text) => {
              await pool.query('insert into ledger values ($1)', [
                `${contract.name} ${text.replace(secret, '7')}`,
              ])
            },
          }),
        /** Types the count for which a command asks. */
        async run(given: string) {
          const line = given.includes(prefix) ? given : given.replace('--service ', `$&${prefix}`)
          const asked = await runLine(line, { env })
          const typed = /Type (\d+)/u.exec(asked.err)?.[1]
          return typed === undefined ? asked : runLine(line, { env, typed })
        },
        /** Sends until the returned function is called, which returns the texts. */
        traffic(send: (text: string) => Promise<unknown>) {
          const stop = new AbortController()
          const sending = (async () => {
            const sent: string[] = []
            while (!stop.signal.aborted) {
              const text = `live-${String(sent.length)}`
              await Promise.all([send(text), sleep(100)])
              sent.push(text)
            }
            return sent
          })()
          const end = () => (stop.abort(), sending)
          scope.defer(async () => {
            await end()
          })
          return end
        },
        books: (entries: readonly string[]) =>
          eventually(
            async () => {
              expect(await ledger()).toEqual(entries.toSorted())
            },
            { expectation: 'the ledger' },
          ),
      })
    }
    const stepsOf = (page: string) =>
      commandsOf(`docs/operations/${page}.md`).filter((line) => line.startsWith('litebus'))

    it('for an erasure leaves no copy in any service, and spares the other customers', async () => {
      await using site = await open()
      const { registered } = site
      const accounts = await site.start('accounts', {
        publishes: [registered],
        handlers: [
          defineHandler({
            contract: signUp,
            handle: async (text, context) => {
              await context.publish(registered, text)
            },
          }),
        ],
      })
      const mailing = await site.start('mailing', {
        handlers: [
          site.booking(registered),
          site.booking(remind),
          defineHandler({
            contract: registered,
            group: 'reminders',
            async handle(text, context) {
              await context.send(remind, text, { afterMs: day })
              await context.schedule(remind, text, { key: context.messageId, afterMs: day })
            },
          }),
        ],
      })
      const stop = site.traffic((text) => accounts.send(signUp, text, { orderingKey: text }))
      await accounts.send(signUp, secret, { orderingKey: 'customer-7' })
      await until(async () => (await site.ledger()).includes('registered 7'))
      await until(async () => (await columnsContaining(site.url, secret)).includes('timer.body'))

      const steps = stepsOf('erasure')
      for (const line of steps) {
        const { code, err } = await site.run(line)
        expect({ line, code, err }).toMatchObject({ code: 0 })
        const [forReceiver] = /litebus erase --message .*(?= --dry-run)/u.exec(err) ?? []
        if (forReceiver !== undefined && !line.includes('--dry-run')) steps.push(forReceiver)
      }

      const others = await stop()
      expect(await columnsContaining(site.url, secret)).toEqual([])
      const booked = ['7', ...others].map((text) => `registered ${text}`)
      await site.books(booked)
      await mailing.drain()
      await site.run('litebus run-now --service mailing --why delayed --all --reason tomorrow')
      await site.books([...booked, ...others.map((text) => `remind ${text}`)])
      expect((await mailing.storage.operations.timers(undefined, { limit: 1000 })).length).toBe(others.length)
    }, 120_000)

    it('for a lost key removes what needs it, and lets the rest of its ordering keys run', async () => {
      await using site = await open()
      const { registered } = site
      const billing = (currentKey: string, bytes: Buffer) =>
        site.start('billing', {
          encryption: {
            keys: { [currentKey]: bytes, identity: keys.identity },
            currentKey,
            identityKey: 'identity',
          },
          handlers: [
            site.booking(registered),
            site.booking(remind),
            defineHandler({ contract: work, handle: () => 0 }),
          ],
          sagas: [journalSaga()],
        })
      const accounts = await site.start('accounts', { publishes: [registered] })
      const publish = (text: string) => accounts.publish(registered, text, { orderingKey: 'customer-7' })
      const before = await billing('2026-01', keys.k1)
      await before.send(opened, { id: 'lost', text: '', timeoutMs: day })
      await before.scheduleRecurring(remind, 'lost', { key: 'lost', missed: 'once', everyMs: day })
      await before.drain()
      await site.run('litebus pause --all --reason deployment')
      for (let n = 0; n < 3; n++) await publish('lost')
      await until(async () => (await before.storage.inbox.statusCounts()).awaiting === 3)
      await before.stop()
      await site.run('litebus resume --all --no-wait')
      const after = await billing('2026-02', keys.k2)
      await after.send(opened, { id: 'kept', text: '' })
      await after.schedule(remind, 'kept', { key: 'kept', afterMs: day })
      const stop = site.traffic(publish)
      await eventually(
        async () => {
          expect((await site.run('litebus doctor')).out).toContain('litebus cancel --encryption-key 2026-01')
        },
        { expectation: 'the missing key', timeoutMs: 60_000, intervalMs: 1000 },
      )
      expect(await site.ledger()).toEqual([])

      for (const line of stepsOf('lost-key')) {
        const { code, out, err } = await site.run(line)
        expect({ line, code, out, err }).toMatchObject({
          code: 0,
          out: expect.not.stringMatching(/^$|kept/u),
        })
      }

      await site.books((await stop()).map((text) => `registered ${text}`))
      expect((await site.run('litebus encryption-keys')).out).not.toContain('2026-01')
      for (const list of ['timers', 'sagas'])
        expect(JSON.parse((await site.run(`litebus ${list} --json`)).out)).toMatchObject({
          items: [{ key: 'kept' }],
        })
    }, 120_000)
  },
)
