/* The requests that make more work than a worker can take at once. */
import type { Command, Operation } from './history.ts'

export function backlogOf(
  { backlog, tenants, priorities }: Extract<Command, { backlog: unknown }>,
  label: string,
): Operation {
  const stride = { rising: 1, falling: 96, scattered: 37 }[backlog]
  return {
    transaction: Array.from({ length: 40 }, (_, index) => ({
      send: 'job',
      busyMs: index % 7 === 0 ? 1500 : 100,
      ...(index % 5 > 0 && { key: `${label} ${String(100 + ((index * stride) % 97))}` }),
      ...(priorities && index % 8 !== 1 && { priority: index % 8 === 0 ? 'low' : 'high' }),
      ...(tenants && { tenantId: String(index % 3) }),
    })),
  }
}

/** Slow jobs of low priority, on more keys than a worker has slots. */
export const bulk: Operation = {
  transaction: Array.from({ length: 80 }, (_, index) => ({
    send: 'job',
    key: `bulk ${String(index >> 3)}`,
    priority: 'low',
    busyMs: 5000,
  })),
}

const chain = (length: number): Operation => ({
  send: 'job',
  followUps: length > 1 ? [chain(length - 1)] : [],
})

/** Ten jobs of one key, and then jobs that each send a successor. */
export const steady: Operation = {
  transaction: [{ send: 'job', key: 'old', batchOf: 10 }, ...Array.from({ length: 10 }, () => chain(6))],
}
