/** The architecture as data: the allowed roles, and which may depend on which. */
interface RoleRule {
  /** Roles that a package of this role may depend on directly. */
  readonly mayDependOn: readonly string[]
  /** Built-in modules it may import; `'any'` for packages at the edge, whose work is I/O. */
  readonly builtins: readonly string[] | 'any'
}

const pureBuiltins = [
  'node:async_hooks',
  'node:buffer',
  'node:crypto',
  'node:events',
  'node:perf_hooks',
  'node:timers',
  'node:timers/promises',
  'node:util',
]
const adapter: RoleRule = { mayDependOn: ['contracts'], builtins: 'any' }
const domain = (...mayDependOn: readonly string[]): RoleRule => ({ mayDependOn, builtins: pureBuiltins })

export interface ArchitectureRules {
  readonly roles: Readonly<Record<string, RoleRule>>
  /** Third-party packages of which only types may be used, by package. */
  readonly typeOnly: Readonly<Record<string, readonly string[]>>
  /** Dependencies that a program ships with, so that it runs with nothing else installed. */
  readonly carriedBy: Readonly<Record<string, readonly string[]>>
  /** The third-party SDK that each adapter has as its peer, and what the CLI loads only if it is installed. */
  readonly sdkPeers: Readonly<Record<string, readonly string[]>>
  /** Of these the packages matched by `circuitBreakerUsers` may depend on one, the same everywhere. */
  readonly circuitBreakers: readonly string[]
  readonly circuitBreakerUsers: RegExp
}

export const architectureRules: ArchitectureRules = {
  roles: {
    contracts: {
      mayDependOn: [],
      builtins: [
        'node:async_hooks',
        'node:crypto',
        'node:events',
        'node:process',
        'node:timers',
        'node:timers/promises',
        'node:util',
      ],
    },
    engine: domain('contracts'),
    axis: domain('contracts', 'engine'),
    settlement: domain('contracts', 'engine'),
    'axis-bridge': domain('contracts', 'engine'),
    operations: {
      mayDependOn: ['contracts', 'engine'],
      // For the temporary file of a redrive.
      builtins: [...pureBuiltins, 'node:fs', 'node:os', 'node:path', 'node:v8'],
    },
    saga: domain('contracts', 'engine'),
    'operations-api': domain('contracts', 'engine', 'operations'),
    console: {
      mayDependOn: ['contracts', 'engine', 'operations', 'operations-api'],
      builtins: [...pureBuiltins, 'node:http', 'node:net'],
    },
    'command-line': {
      mayDependOn: [
        'composition',
        'console',
        'contracts',
        'engine',
        'operations',
        'operations-api',
        'storage-adapter',
        'storage-transport',
        'transport-adapter',
      ],
      builtins: [
        ...pureBuiltins,
        'node:fs',
        'node:fs/promises',
        'node:module',
        'node:process',
        'node:readline/promises',
        'node:url',
        'node:util',
      ],
    },
    composition: {
      mayDependOn: ['contracts', 'engine', 'axis', 'axis-bridge', 'lifecycle', 'storage-adapter'],
      // For the host and process id in the list of workers, and to serve the events of a job.
      builtins: [...pureBuiltins, 'node:http', 'node:os', 'node:process', 'node:stream/promises'],
    },
    lifecycle: {
      mayDependOn: ['contracts'],
      builtins: [...pureBuiltins, 'node:diagnostics_channel', 'node:process'],
    },
    'storage-adapter': adapter,
    'transport-adapter': adapter,
    'storage-transport': domain('contracts', 'storage-adapter'),
    'partitioned-storage': domain('contracts', 'composition', 'storage-adapter'),
    'telemetry-adapter': adapter,
    'framework-adapter': domain('contracts', 'engine', 'composition'),
    'test-kit': { mayDependOn: ['contracts'], builtins: [...pureBuiltins, 'node:assert/strict'] },
  },
  typeOnly: { '@litebus/core': ['@standard-schema/spec'] },
  carriedBy: {
    '@litebus/bus': ['croner'],
    '@litebus/cli': ['amqplib', 'commander', 'jsoncompat', 'kafkajs', 'pg', 'yaml'],
    '@litebus/console': ['chartist', 'preact', 'preact-render-to-string'],
  },
  sdkPeers: {
    '@litebus/cli': ['@litebus/storage-mysql', 'mysql2'],
    '@litebus/storage-citus': ['pg'],
    '@litebus/storage-mysql': ['mysql2'],
    '@litebus/storage-postgres': ['pg'],
    '@litebus/transport-amqp': ['amqplib'],
    '@litebus/transport-kafka': ['kafkajs'],
    '@litebus/transport-postgres': ['pg'],
    '@litebus/transport-sqs': ['@aws-sdk/client-sns', '@aws-sdk/client-sqs'],
    '@litebus/transport-azure-service-bus': ['@azure/service-bus'],
    '@litebus/nestjs': ['@nestjs/common', '@nestjs/core'],
    '@litebus/opentelemetry': ['@opentelemetry/api'],
  },
  circuitBreakers: ['cockatiel', 'opossum'],
  circuitBreakerUsers: /^@litebus\/(outbox|transport-.+)$/,
}
