import { z } from 'zod'

const wholeNumber = z
  .string()
  .regex(/^\d{1,9}$/, 'expected a whole number')
  .transform(Number)

const environment = z
  .object({
    DATABASE_URL: z.url({ protocol: /^postgres(?:ql)?$/ }),
    AMQP_URL: z.url({ protocol: /^amqps?$/ }).optional(),
    SQS_URL: z.url({ protocol: /^https?$/ }).optional(),
    SERVICEBUS_CONNECTION_STRING: z.string().startsWith('Endpoint=sb://').optional(),
    PORT: wholeNumber.pipe(z.number().max(65_535)),
    LEASE_MS: wholeNumber.pipe(z.number().min(100)).default(60_000),
    SHUTDOWN_MS: wholeNumber.default(25_000),
    PUBLISH_TWICE: z.stringbool().default(false),
  })
  .refine(
    ({ AMQP_URL, SQS_URL, SERVICEBUS_CONNECTION_STRING }) =>
      [AMQP_URL, SQS_URL, SERVICEBUS_CONNECTION_STRING].filter((url) => url !== undefined).length <= 1,
    { path: ['AMQP_URL'], error: 'expected at most one of this, SQS_URL and SERVICEBUS_CONNECTION_STRING' },
  )

/** What both services read from their environment. */
export interface ServiceConfig {
  /** Where the tables are. */
  readonly databaseUrl: string
  /** Where the queue is, at RabbitMQ. */
  readonly amqpUrl: string | undefined
  /** Where it is, at SQS. */
  readonly sqsUrl: string | undefined
  /** Connection string of the namespace that has it, at Azure Service Bus. */
  readonly serviceBus: string | undefined
  /** HTTP port; 0 takes a free one. */
  readonly port: number
  /** Duration of a lease. */
  readonly leaseMs: number
  /** One deadline for the whole stop. */
  readonly shutdownMs: number
  /** Shows that duplicates are absorbed: each message is published twice under its id. */
  readonly publishTwice: boolean
}

/** Reads the environment. Ends the process with one line for every fault at once, which never shows values of URLs. */
export function readConfig(env: NodeJS.ProcessEnv, defaultPort: number): ServiceConfig {
  const parsed = environment.safeParse({ PORT: String(defaultPort), ...env })
  if (!parsed.success) {
    const faults = parsed.error.issues.map((issue) => `${issue.path.join('.')}: ${issue.message}`)
    process.stderr.write(`expected a valid environment, found: ${faults.join('; ')}\n`)
    process.exit(1)
  }
  const { data } = parsed
  return {
    databaseUrl: data.DATABASE_URL,
    amqpUrl: data.AMQP_URL,
    sqsUrl: data.SQS_URL,
    serviceBus: data.SERVICEBUS_CONNECTION_STRING,
    port: data.PORT,
    leaseMs: data.LEASE_MS,
    shutdownMs: data.SHUTDOWN_MS,
    publishTwice: data.PUBLISH_TWICE,
  }
}
