/**
 * Size limit of each package's tarball in kilobytes: a third above its size when the limit was set. Growing beyond it
 * requires a deliberate change here.
 */
export const sizeBudgets: Readonly<Record<string, number>> = {
  '@litebus/bus': 1215,
  '@litebus/cli': 540,
  '@litebus/conformance': 465,
  '@litebus/console': 390,
  '@litebus/consumer': 80,
  '@litebus/core': 790,
  '@litebus/delivery': 120,
  '@litebus/host': 30,
  '@litebus/inbox': 74,
  '@litebus/ingress': 85,
  '@litebus/nestjs': 60,
  '@litebus/opentelemetry': 30,
  '@litebus/operations': 590,
  '@litebus/outbox': 50,
  '@litebus/processing': 465,
  '@litebus/redrive': 135,
  '@litebus/saga': 73,
  '@litebus/storage-citus': 80,
  '@litebus/storage-memory': 260,
  '@litebus/storage-mysql': 860,
  '@litebus/storage-postgres': 1360,
  '@litebus/transport-amqp': 190,
  '@litebus/transport-azure-service-bus': 120,
  '@litebus/transport-kafka': 230,
  '@litebus/transport-memory': 50,
  '@litebus/transport-postgres': 70,
  '@litebus/transport-sqs': 150,
}
