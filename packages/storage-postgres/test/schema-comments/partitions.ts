/** The comments of the tables of a partition. */
export const partitionTables: Record<string, [string, Record<string, string>]> = {
  partition: [
    'The place of this store among the partitions of its service. Empty in a single store',
    {
      is_only: 'Allows one row',
      name: 'The partition that this store is',
      home: 'The home partition',
      partitions: 'The partitions that have recorded their place',
      vacant: 'Those of the others that have not been seen with a tenant. An instance may start without them',
    },
  ],
  partition_tenant: [
    'The tenants that have written to this partition',
    {
      recorded_at: 'The first write',
      id: 'Lets concurrent first writes each add a row, without waiting',
      tenant: 'The tenant',
    },
  ],
}
