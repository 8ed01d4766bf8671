/** The complete stores among which a service divides its tenants. A partitioned storage has them as `partitions`. */
export interface Partitions<TStorage> {
  /** The storage of each partition, by name. */
  readonly stores: ReadonlyMap<string, TStorage>
  /** The partition that has cron schedules and messages without a tenant. */
  readonly home: string
  /** The partition of a tenant. The tenant is unknown if this throws, or returns anything but a name in `stores`. */
  readonly partitionOf: (tenantId: string) => string | undefined
  /** What becomes of the deliveries for a partition that is down. @defaultValue `pause`, with a warning */
  readonly duringOutage?: 'keepInHome' | 'pause' | undefined
  /** The limit of `keepInHome`. @defaultValue 100 000 */
  readonly maxKeptMessages?: number | undefined
}
