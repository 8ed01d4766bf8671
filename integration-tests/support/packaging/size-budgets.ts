/**
 * Size limit of each package's tarball in kilobytes: a third above its size when the limit was set. Growing beyond it
 * requires a deliberate change here.
 */
export const sizeBudgets: Readonly<Record<string, number>> = {
  '@litebus/bus': 20,
  '@litebus/cli': 60,
  '@litebus/conformance': 240,
  '@litebus/consumer': 80,
  '@litebus/core': 400,
  '@litebus/delivery': 120,
  '@litebus/host': 30,
  '@litebus/inbox': 40,
  '@litebus/ingress': 60,
  '@litebus/opentelemetry': 30,
  '@litebus/outbox': 50,
  '@litebus/processing': 120,
  '@litebus/redrive': 135,
  '@litebus/storage-memory': 70,
  '@litebus/storage-postgres': 530,
  '@litebus/transport-amqp': 190,
  '@litebus/transport-azure-service-bus': 120,
  '@litebus/transport-kafka': 230,
  '@litebus/transport-memory': 50,
  '@litebus/transport-sqs': 110,
}
