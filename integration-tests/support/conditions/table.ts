import { randomBytes } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { selfSigned, type Certificate } from '../services/certificate.ts'
import { eventually, until, type PostgresService } from '../services/index.ts'
import type { TokenIssuer } from '../services/kafka/token-issuer.ts'
import { spread } from '../spread.ts'
import { createDeployment, serviceNames, type Deployment, type ServiceName } from './deployment.ts'
import type { Account, Login, Repair, SecuredBroker } from './secured-broker.ts'

interface Scene {
  readonly broker: SecuredBroker
  readonly account: Account
  readonly shop: Deployment
  readonly login: Omit<Login, 'logger'>
}

interface Condition {
  readonly title: string
  /** The services that must report it. */
  readonly affects: readonly ServiceName[]
  begin(scene: Scene): Repair | Promise<Repair>
}

/** Every password contains it. */
const secret = 'hunter2'

const conditions = {
  outage: { title: 'an outage', affects: serviceNames, begin: ({ broker }) => broker.stop() },
  credentials: {
    title: 'a password that the broker does not know yet',
    affects: serviceNames,
    async begin({ account, shop, login }) {
      const password = `next-${secret}`
      await shop.deploy({ ...login, password })
      return () => account.setPassword(password)
    },
  },
  rotation: {
    title: 'a password that is changed while they run',
    affects: serviceNames,
    async begin({ account, login }) {
      await account.setPassword(`next-${secret}`)
      return () => account.setPassword(login.password)
    },
  },
  read: {
    title: 'a revoked permission to read',
    affects: ['shipping'],
    begin: ({ account }) => account.revoke('read'),
  },
  write: {
    title: 'a revoked permission to write',
    affects: ['orders'],
    begin: ({ account }) => account.revoke('write'),
  },
  all: {
    title: 'the loss of all permissions',
    affects: serviceNames,
    begin: ({ account }) =>
      account.revokeAll?.() ?? Promise.reject(new Error('expected an account with revokeAll')),
  },
  certificate: {
    title: 'an untrusted certificate',
    affects: serviceNames,
    async begin({ shop, login }) {
      await shop.deploy({ ...login, ca: (await selfSigned('another authority')).cert })
      return () => shop.deploy(login)
    },
  },
  expiry: {
    title: 'the expiry of their tokens',
    affects: [],
    async begin({ account }) {
      const { validUntilMs } = issuerOf(account)
      await until(() => Date.now() > validUntilMs, patience)
      return () => undefined
    },
  },
  failingIssuer: {
    title: 'a token provider that fails while they run',
    affects: serviceNames,
    begin: ({ account }) => issuerOf(account).fail(),
  },
  silentIssuer: {
    title: 'a token provider that answers only after they have recovered',
    affects: serviceNames,
    begin({ account, shop }) {
      const issuer = issuerOf(account)
      const resume = issuer.hold()
      return async () => {
        resume()
        await expectWorking(shop)
        issuer.answerHeld()
      }
    },
  },
} satisfies Record<string, Condition>

function issuerOf({ issuer }: Account): TokenIssuer {
  if (issuer === undefined) throw new Error('expected an account that logs in with tokens')
  return issuer
}

/** The conditions that a broker can produce, with the words that name each cause. One that affects no service ignores them. */
export type Causes = { readonly [Name in keyof typeof conditions]?: RegExp }

/** Starts a broker that presents the certificate. */
export type StartBroker = (
  resources: AsyncDisposableStack,
  certificate: Certificate,
) => SecuredBroker | Promise<SecuredBroker>

/** The default backoffs grow to 30 seconds, and a recovery can take several. */
const patience = { timeoutMs: 150_000, intervalMs: 500 }
const testMs = 600_000

/** Defines a test for each condition that has a cause. */
export function testConditions(postgres: PostgresService, start: StartBroker, causes: Causes): void {
  const servers = new AsyncDisposableStack()
  let certificate: Certificate
  let broker: SecuredBroker
  beforeAll(async () => {
    certificate = await selfSigned('litebus-test')
    broker = await start(servers, certificate)
  }, testMs)
  afterAll(() => servers.disposeAsync())

  const run = (condition: Condition, cause: RegExp) => async (): Promise<void> => {
    await using resources = new AsyncDisposableStack()
    const name = `t${randomBytes(3).toString('hex')}`
    const login = { password: `first-${secret}`, ca: certificate.cert }
    const account = await broker.createAccount(name, login.password)
    const shop = await createDeployment(resources, postgres, { account, prefix: `${name}-` })
    await shop.deploy(login)
    await expectWorking(shop)
    for (const service of serviceNames) shop.warnings[service].length = 0

    const repair = await condition.begin({ broker, account, shop, login })
    try {
      await shop.placeOrder()
      for (const service of condition.affects) await expectReported(shop, service, cause)
      await shop.placeOrder()
    } finally {
      await repair()
    }

    await expectWorking(shop)
    expect(shop.output.filter((line) => line.includes(secret))).toEqual([])
  }
  describe('services keep committing, name the cause, and handle each message once after', () => {
    // Each broker runs the outage, and one of the other conditions.
    spread(Object.values(conditions).flatMap((one) => (one === conditions.outage ? [] : one.title)))
    for (const [name, cause] of Object.entries(causes)) {
      const condition = conditions[name as keyof Causes]
      test(condition.title, run(condition, cause), testMs)
    }
  })
}

async function expectWorking(shop: Deployment): Promise<void> {
  await shop.placeOrder()
  await eventually(
    async () => {
      for (const service of serviceNames) {
        const { parts } = await shop.health(service)
        expect(parts.filter(({ status, reason }) => status === 'down' || reason !== undefined)).toEqual([])
      }
      await shop.expectShipped()
    },
    { ...patience, expectation: 'healthy services that have handled all orders' },
  )
}

/** Places an order after each look. One that fails ends the test. */
async function expectReported(shop: Deployment, service: ServiceName, cause: RegExp): Promise<void> {
  await eventually(
    async () => {
      const { parts } = await shop.health(service)
      expect(parts.map(({ reason }) => reason).join('\n')).toMatch(cause)
      expect(shop.warnings[service].join('\n')).toMatch(cause)
    },
    {
      ...patience,
      expectation: `the health and the log of ${service} to name the cause`,
      giveUp: () => shop.placeOrder().then(() => undefined, String),
    },
  )
}
