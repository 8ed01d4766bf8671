/* What the options page shows. The descriptions and defaults come from the doc comments. */

/** The documented types of each package, and where a user passes or receives them. */
export const documented: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  bus: {
    BusOptions: '`createBus`',
    GroupOptions: 'each entry of `groups`',
    Schedule: 'each entry of `schedules`',
    RunOnceOptions: '`runOnce`',
    WorkflowOptions: '`defineWorkflow`',
    StepOptions: '`step` and `transactionalStep`',
    WorkflowChildOptions: '`run` and `runAll`',
    SignalOptions: '`sendSignal`',
    PartitionedStorageOptions: '`partitionedStorage`',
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
  processing: {
    ProcessorOptions: '`worker`, `relay`, each entry of `groups`, and standalone processors',
    DispatchHooks: '`hooks`',
  },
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
  'storage-mysql': { MysqlStorageOptions: '`mysqlStorage`' },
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
  operations: { OperationsOptions: '`createOperations`' },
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

/** The twenty options that lead the page. */
export const mainOptions: readonly { heading: string; type: string; names: readonly string[] }[] = [
  {
    heading: 'Of the bus',
    type: 'BusOptions',
    names: [
      'service',
      'storage',
      'handlers',
      'transport',
      'publishes',
      'sends',
      'schedules',
      'groups',
      'onError',
      'migrate',
    ],
  },
  {
    heading: 'Of `worker` or a group',
    type: 'ProcessorOptions',
    names: ['concurrency', 'rateLimit', 'retention'],
  },
  { heading: 'Of a handler', type: 'MessageHandler', names: ['group', 'maxAttempts', 'timeoutMs'] },
  {
    heading: 'Of `send` and `publish`',
    type: 'SendOptions',
    names: ['transaction', 'orderingKey', 'tenantId', 'afterMs'],
  },
]

/** Options that many factories take, and that are described once, as in `ProcessorOptions`. */
export const sharedOptions: readonly string[] = ['logger', 'telemetry', 'clock', 'random']

/** The sections that describe the value of an option. */
export const nestedOptions: Readonly<Record<string, string>> = {
  backoff: 'BackoffOptions',
  groups: 'GroupOptions',
  ingress: 'IngressOptions',
  relay: 'OutboxProcessorOptions',
  routing: 'RoutingOptions',
  schedules: 'Schedule',
  tenantLimits: 'TenantLimits',
  worker: 'InboxProcessorOptions',
}
