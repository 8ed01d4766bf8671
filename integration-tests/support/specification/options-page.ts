import { fileURLToPath } from 'node:url'
import ts from 'typescript'

/** The generated page. */
export const optionsPageUrl = new URL('../../../docs/reference/options.md', import.meta.url)

/** The documented types of each package, and where a user passes or receives them. */
const documented: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  bus: {
    BusOptions: '`createBus`',
    GroupOptions: 'each entry of `groups`',
    Schedule: 'each entry of `schedules`',
  },
  core: {
    MessageContract: '`defineContract`',
    MessageHandler: '`defineHandler` and `defineTransactionalHandler`',
    BatchHandlerOptions: '`defineBatchHandler`',
    HandlerContext: 'the second argument of a handler',
    HandlingContext: 'the second argument of a handler in an inbox',
    BusContext: 'the second argument of a handler on a bus',
    MessageSender: 'a bus, and the second argument of its handlers',
    MessageBusContext: 'the second argument of a handler on a bus',
    TransactionalWriteOptions: '`send`, `publish`, `enqueue` and `accept`',
    SendOptions: '`send` and `publish`',
    TenantLimits: '`tenantLimits`',
    EncryptionOptions: '`encryption`',
    BackoffOptions: '`backoff` and `reconnect`',
    TimeoutBudgetOptions: '`timeoutBudget`',
    MessageFilter: '`query`, `requeue` and `purge` of a store',
    RetryProfile: '`retry` of a consumer',
  },
  processing: { ProcessorOptions: 'all processors', DispatchHooks: '`hooks`' },
  inbox: {
    InboxOptions: '`createInbox`',
    InboxProcessorOptions: '`createInboxProcessor`, and `worker` of a bus',
  },
  outbox: {
    OutboxOptions: '`createOutbox`',
    OutboxProcessorOptions: '`createOutboxProcessor`, and `relay` of a bus',
    RoutingOptions: '`routing`',
    Route: 'the result of `routing.resolve`',
    CircuitBreakerOptions: '`circuitBreaker`',
  },
  ingress: {
    IngressOptions: '`createIngress`, and `ingress` of a bus',
    IngressBatchOptions: '`batch`',
    IngressBacklogOptions: '`backlog`',
  },
  consumer: { ConsumerOptions: '`createConsumer`', ConsumerDedupOptions: '`dedup`' },
  'storage-postgres': { PostgresStorageOptions: '`postgresStorage`' },
  'storage-memory': { MemoryStorageOptions: '`memoryStorage`' },
  'storage-citus': { CitusStorageOptions: '`citusStorage`' },
  'transport-postgres': { PostgresTransportOptions: '`postgresTransport`' },
  'transport-amqp': {
    AmqpTransportOptions: '`amqpTransport`',
    AmqpTopology: '`topology`',
    AmqpQueue: '`topology.queues`',
    AmqpExchange: '`topology.exchanges`',
    AmqpBinding: '`topology.bindings`',
  },
  'transport-kafka': { KafkaTransportOptions: '`kafkaTransport`' },
  'transport-sqs': {
    SqsTransportOptions: '`sqsTransport`',
    DeclareSqsQueuesOptions: '`declareSqsQueues`',
    SqsQueue: '`queues`',
  },
  'transport-azure-service-bus': {
    AzureServiceBusTransportOptions: '`azureServiceBusTransport`',
    ServiceBusEntity: '`entities`',
  },
  'transport-memory': {
    MemoryTransportOptions: '`memoryTransport`',
    MemoryQueueOptions: '`queues` of `memoryBroker`',
  },
  saga: { SagaOptions: '`defineSaga`' },
  host: { HostOptions: '`createHost`', HostedPart: '`parts`', HealthHandlerOptions: '`healthHandler`' },
  opentelemetry: { OpenTelemetryOptions: '`openTelemetry`' },
  operations: {
    OperationsOptions: '`createOperations`',
    ServiceOperationsOptions: '`createServiceOperations`',
  },
  console: { ConsoleOptions: '`createConsole`', ServeOptions: '`serveConsole`' },
  redrive: {
    RedriveOptions: '`createRedrive`',
    StorePlaceOptions: '`storePlace`',
    BrokerPlaceOptions: '`brokerPlace`',
    DeadLetterFilter: '`groups` and `list`',
    RedriveRequest: '`plan`',
    ExecuteOptions: '`execute`',
  },
  delivery: { DeliveryPipelineOptions: '`createDeliveryPipeline`' },
  conformance: { StoreSuiteOptions: '`storeConformance`' },
}

const introduction = `# Options

<!-- Generated from the documented types. To update it, run: npx pnpm@12 docs:options -->

A \`?\` marks an optional member. Names that end in \`Ms\` are in milliseconds. A factory reports all invalid or unknown options in
one \`OptionsError\`, and treats \`undefined\` as omitted.

A bus overrides these defaults of its components: \`retention: true\`, \`unknownContractWaitMs\`,
\`identity: 'message'\`, \`storeEverything: true\`, and the [stop times](../guides/lifecycle.md#stop).`

const entryOf = (name: string): string =>
  fileURLToPath(new URL(`../../../packages/${name}/src/index.ts`, import.meta.url))

/** Renders one table per type. An inherited member is listed once, and linked from the other types. */
export function optionsPage(): string {
  const program = loadPackages()
  const checker = program.getTypeChecker()
  const packages = Object.entries(documented).map(([name, types]) => ({
    name,
    types: Object.entries(types).map(([type, use]) => ({
      type,
      use,
      members: membersOf(program, name, type),
    })),
  }))

  const owners = new Map<ts.Node | undefined, { type: string; rank: number }>()
  for (const { name, types } of packages) {
    for (const { type, members } of types) {
      for (const node of members.map(declarationOf)) {
        const rank = rankOf(node, name, type)
        if (rank > (owners.get(node)?.rank ?? -1)) owners.set(node, { type, rank })
      }
    }
  }

  const blocks = packages.flatMap(({ name, types }) => [
    `## @litebus/${name}`,
    ...types.flatMap(({ type, use, members }) => {
      const ownerOf = (member: ts.Symbol): string => owners.get(declarationOf(member))?.type ?? type
      const links = [...new Set(members.map(ownerOf))]
        .filter((owner) => owner !== type)
        .map((owner) => `[${owner}](#${owner.toLowerCase()})`)
      const rows = members
        .filter((member) => ownerOf(member) === type)
        .map((member) => rowOf(member, checker))
      const table = ['<!-- prettier-ignore -->', '| Name | Description | Default |', '| - | - | - |', ...rows]
      return [
        `### ${type}`,
        `For ${use}.${links.length > 0 ? ` Inherits from ${links.join(' and ')}.` : ''}`,
        ...(rows.length > 0 ? [table.join('\n')] : []),
      ]
    }),
  ])
  return `${[introduction, ...blocks].join('\n\n')}\n`
}

/** Leaves the SDKs unresolved: they are slow to parse, and the page shows none of their types. */
function loadPackages(): ts.Program {
  const options: ts.CompilerOptions = {
    module: ts.ModuleKind.NodeNext,
    customConditions: ['@litebus/source'],
    lib: ['lib.es5.d.ts'],
    types: [],
  }
  const host = ts.createCompilerHost(options)
  host.resolveModuleNameLiterals = (literals, file) =>
    literals.map(({ text }) =>
      /^(?:\.|@litebus\/)/.test(text)
        ? ts.resolveModuleName(text, file, options, host)
        : { resolvedModule: undefined },
    )
  return ts.createProgram(Object.keys(documented).map(entryOf), options, host)
}

function membersOf(program: ts.Program, name: string, type: string): readonly ts.Symbol[] {
  const checker = program.getTypeChecker()
  const source = program.getSourceFile(entryOf(name))
  const module = source && checker.getSymbolAtLocation(source)
  const symbol = module && checker.tryGetMemberInModuleExports(type, module)
  const members = symbol === undefined ? [] : checker.getDeclaredTypeOfSymbol(symbol).getProperties()
  if (members.length === 0)
    throw new Error(`expected @litebus/${name} to export ${type} with members, found none`)
  // `sent` is the library's own record in a handler's context.
  return members.filter((member) => /^[a-z]/i.test(member.name) && member.name !== 'sent')
}

function declarationOf(member: ts.Symbol): ts.Node | undefined {
  return member.declarations?.[0]
}

/** A member is listed under the type that declares it, or else under the first type of the package that does. */
function rankOf(node: ts.Node | undefined, name: string, type: string): number {
  if (node === undefined) return 0
  if (ts.isInterfaceDeclaration(node.parent) && node.parent.name.text === type) return 2
  return node.getSourceFile().fileName.includes(`/packages/${name}/`) ? 1 : 0
}

function rowOf(member: ts.Symbol, checker: ts.TypeChecker): string {
  const tag = (wanted: string): string =>
    cellOf(member.getJsDocTags(checker).find(({ name }) => name === wanted)?.text)
  const description = cellOf(member.getDocumentationComment(checker))
  const type = checker.getNonNullableType(checker.getTypeOfSymbol(member))
  const values = type.isUnion()
    ? type.types.filter((each) => each.isStringLiteral()).map(({ value }) => value)
    : []
  const text = [
    description,
    values.every((value) => description.includes(value))
      ? ''
      : `One of \`${values.toSorted().join('`, `')}\`.`,
    tag('deprecated') && `Deprecated: ${tag('deprecated')}`,
  ].filter(Boolean)
  if (text.length === 0) throw new Error(`expected a doc comment on ${member.name}, found none`)
  const mark = (member.flags & ts.SymbolFlags.Optional) === 0 ? '' : '?'
  return `| \`${member.name}${mark}\` | ${text.join(' ')} | ${tag('defaultValue')} |`
}

function cellOf(parts: ts.SymbolDisplayPart[] | undefined): string {
  return ts
    .displayPartsToString(parts)
    .replaceAll(/\{@link ([^}\s]+)\s*\}/g, '`$1`')
    .replaceAll(/\s+/g, ' ')
    .replaceAll('|', String.raw`\|`)
    .trim()
}
