import { closeSpace, findService, openSpace } from './keeper-client.ts'
import { testedVersion } from './postgres/postgres-binaries.ts'
import type { ServiceSource } from './service-definition.ts'
import type { SpaceAnswer } from './service-keeper.ts'

interface FoundService {
  readonly source: ServiceSource
  /** The server itself. Tests work in a space of their own and leave this one alone. */
  readonly url: string
}

export interface TestDatabase extends AsyncDisposable {
  readonly url: string
}

export interface PostgresService extends FoundService {
  /** A fresh, empty database in UTF-8; dropped at disposal, or at the latest with the test command. */
  createDatabase(): Promise<TestDatabase>
  /** The same with the tables of LiteBus in `schema`, by default `litebus`. Far cheaper than migrating an empty one. */
  migratedDatabase(schema?: string): Promise<TestDatabase>
}

export interface MysqlService extends FoundService {
  /** A fresh, empty database; dropped at disposal, or at the latest with the test command. */
  createDatabase(): Promise<TestDatabase>
  /** The same with the tables of LiteBus, by default those with the prefix `litebus_`. */
  migratedDatabase(tablePrefix?: string): Promise<TestDatabase>
}

export interface TestVhost extends AsyncDisposable {
  readonly url: string
  /** Begin every queue and exchange name with it: empty in a vhost of one's own, else it keeps tests apart. */
  readonly prefix: string
}

export interface RabbitmqService extends FoundService {
  /** A fresh vhost where the server can be administered, else a prefix of one's own. */
  createVhost(): Promise<TestVhost>
}

export interface TestTopics extends AsyncDisposable {
  readonly url: string
  /** Begin the name of every topic and group with it. */
  readonly prefix: string
}

export interface KafkaService extends FoundService {
  /** A prefix of one's own; topics and groups that begin with it are deleted at disposal. */
  createTopics(): Promise<TestTopics>
}

export interface TestQueues extends AsyncDisposable {
  readonly url: string
  /** Begin the name of every queue with it. */
  readonly prefix: string
}

export interface SqsService extends FoundService {
  /** A prefix of one's own; queues that begin with it are deleted at disposal. */
  createQueues(): Promise<TestQueues>
}

/** Thrown for a service that this machine has no way to offer; its message is the `NOT RUN` line. */
export class ServiceMissing extends Error {
  override readonly name = 'ServiceMissing'
}

export async function postgres(): Promise<PostgresService> {
  const id = testedVersion === 18 ? 'postgres' : `postgres-${String(testedVersion)}`
  return {
    ...(await found(id)),
    createDatabase: async () => disposable(await openSpace(id)),
    migratedDatabase: async (schema = 'litebus') => disposable(await openSpace(id, schema)),
  }
}

export const mysql = (): Promise<MysqlService> => mysqlService('mysql')

export const mariadb = (): Promise<MysqlService> => mysqlService('mariadb')

async function mysqlService(id: string): Promise<MysqlService> {
  return {
    ...(await found(id)),
    createDatabase: async () => disposable(await openSpace(id)),
    migratedDatabase: async (tablePrefix = 'litebus_') => disposable(await openSpace(id, tablePrefix)),
  }
}

export async function rabbitmq(): Promise<RabbitmqService> {
  return { ...(await found('rabbitmq')), createVhost: async () => disposable(await openSpace('rabbitmq')) }
}

export async function kafka(): Promise<KafkaService> {
  return { ...(await found('kafka')), createTopics: async () => disposable(await openSpace('kafka')) }
}

export async function sqs(): Promise<SqsService> {
  return { ...(await found('sqs')), createQueues: async () => disposable(await openSpace('sqs')) }
}

async function found(id: string): Promise<FoundService> {
  const answer = await findService(id)
  if (answer.status === 'missing') throw new ServiceMissing(answer.notRun)
  return { source: answer.source, url: answer.url }
}

function disposable({ name, url, prefix }: SpaceAnswer): TestVhost {
  return { url, prefix, [Symbol.asyncDispose]: () => closeSpace(name) }
}
