/** The comments of the tables of sagas, given that of the tenant. */
export const sagaTables = (tenant: string): Record<string, [string, Record<string, string>]> => ({
  saga: [
    'Saga instances. A step changes no indexed column, so it updates its row in place',
    {
      id: 'Instance id',
      ended_at: 'When it was completed or aborted',
      version: 'Version of the state',
      key: 'Business key',
      saga: 'Name of the saga',
      tenant,
      status: 'waiting, running, completed or aborted',
      correlation_id: 'Correlation id of the starting message',
      progress: 'Timeouts, pending jobs and steps',
      body: 'The state or, while waiting, the early messages',
    },
  ],
  saga_job: [
    'Jobs that will report to a saga instance',
    {
      id: 'Current message id of the job',
      sent_id: 'Its id when the saga sent it',
      instance_id: 'The row in saga',
      ordering_key: 'Business key of the instance',
      saga: 'Name of the saga',
      tenant,
    },
  ],
})
