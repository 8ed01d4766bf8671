import { readFile } from 'node:fs/promises'
import { optionFaults, type OptionShape } from '@litebus/core/adapter'
import { UsageError } from './usage-error.ts'
import type { Terminal } from './terminal.ts'

/** Where databases and brokers are. */
export interface Settings {
  /** PostgreSQL with inbox and outbox. */
  readonly database?: string
  /** Schema in it. */
  readonly schema?: string
  /** Prefix of its tables. */
  readonly tablePrefix?: string
  /** RabbitMQ. */
  readonly amqp?: string
  /** Kafka: addresses with commas between them, or a URL with user and password. */
  readonly kafka?: string
  /** SQS: its address, with keys in it for local servers. */
  readonly sqs?: string
  /** Azure Service Bus: connection string. */
  readonly servicebus?: string
  /** Queues and topics of dead letters at the brokers. */
  readonly queue?: readonly string[]
  /** Whether queues of RabbitMQ keep what is looked at. */
  readonly keepsReturned?: boolean
  /** Largest message that RabbitMQ, Kafka or Service Bus takes, in bytes. */
  readonly maxMessageBytes?: number
  /** Users of the application, who may look only. */
  readonly application?: readonly string[]
}

/** Names that the environment may give, with the variable for each. */
const variables = {
  database: 'LITEBUS_DATABASE_URL',
  schema: 'LITEBUS_SCHEMA',
  tablePrefix: 'LITEBUS_TABLE_PREFIX',
  amqp: 'LITEBUS_AMQP_URL',
  kafka: 'LITEBUS_KAFKA_BROKERS',
  sqs: 'LITEBUS_SQS_URL',
  servicebus: 'LITEBUS_SERVICEBUS_CONNECTION_STRING',
  queue: 'LITEBUS_QUEUES',
  application: 'LITEBUS_APPLICATION_USERS',
} as const satisfies Record<Exclude<keyof Settings, 'keepsReturned' | 'maxMessageBytes'>, string>

/** What a file may give. */
const fileShape: OptionShape<Settings> = {
  database: 'text?',
  schema: 'text?',
  tablePrefix: 'text?',
  amqp: 'text?',
  kafka: 'text?',
  sqs: 'text?',
  servicebus: 'text?',
  queue: 'list?',
  keepsReturned: 'boolean?',
  // The transports check it.
  maxMessageBytes: 'any?',
  application: 'list?',
}

/** Options win over the environment, and that over a file. */
export async function readSettings(
  { config, ...options }: Settings & { readonly config?: string },
  { env }: Pick<Terminal, 'env'>,
): Promise<Settings> {
  const fromEnvironment = Object.fromEntries(
    Object.entries(variables).flatMap(([name, variable]) => {
      const text: string | undefined = env[variable]
      if (text === undefined || text === '') return []
      return [
        [
          name,
          fileShape[name as keyof Settings] === 'list?' ? text.split(',').map((one) => one.trim()) : text,
        ],
      ]
    }),
  )
  return { ...(config === undefined ? {} : await readFileSettings(config)), ...fromEnvironment, ...options }
}

async function readFileSettings(path: string): Promise<Settings> {
  const text = await readFile(path, 'utf8').catch(() => {
    throw new UsageError(`expected a file at ${path}, found none that can be read`)
  })
  let parsed: unknown
  try {
    parsed = JSON.parse(text)
  } catch {
    throw new UsageError(`expected ${path} to be JSON, found something else`)
  }
  if (typeof parsed !== 'object' || parsed === null || Array.isArray(parsed)) {
    throw new UsageError(`expected ${path} to be an object, found another value`)
  }
  const faults = optionFaults<Settings>('', parsed, { shape: fileShape })
  for (const [name, value] of Object.entries(parsed)) {
    if (Array.isArray(value) && value.some((one) => typeof one !== 'string'))
      faults.push(`expected ${name} to be a list of texts, found another value in it`)
  }
  if (faults.length > 0) throw new UsageError(`${path}: ${faults.join('; ')}`)
  return parsed
}

/** Text of a URL as it was before it was encoded. */
export function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/** User of a connection, read from its URL as clients do: the guard has to see the one that logs in. */
export function userOf(url: string): string | undefined {
  const user = URL.canParse(url) ? new URL(url).username : ''
  return user === '' ? undefined : decoded(user)
}

/** Texts in settings that are nobody's to see. */
export function secretsOf(settings: Settings): readonly string[] {
  const { database, amqp, kafka, sqs, servicebus } = settings
  return [database, amqp, kafka, sqs, servicebus].flatMap((text) => {
    if (text === undefined) return []
    const key = /SharedAccessKey=([^;]+)/i.exec(text)?.[1]
    if (key !== undefined) return [key]
    // Also of what is no URL, such as one with several hosts.
    const [, user, password] = /\/\/([^:/]*):([^/]+)@/.exec(text) ?? []
    // One that is the name of its user as well would take that out of every text.
    return password === undefined || password === user ? [] : [password, decoded(password)]
  })
}
