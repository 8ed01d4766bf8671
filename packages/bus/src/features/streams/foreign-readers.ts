import type { Finding, ServiceInstance, ServiceTopology, StreamNotes } from '@litebus/core/adapter'

/** A broker counts a dead connection until its heartbeat or session expires, which can span three checks. */
const checksToConfirm = 4

/**
 * Returns a check for sources with more readers than the database has instances. Call it first before this instance
 * subscribes to a source. It leaves out the sources that the instance withholds.
 */
export function createReaderCheck(
  topology: ServiceTopology,
  findPeers: () => Promise<readonly ServiceInstance[]>,
  notes: StreamNotes,
  withholds: (source: string) => boolean,
): (stopping: AbortSignal) => Promise<Finding[]> {
  const streaks = new Map<string, number>()
  return async (stopping) => {
    const findings: Finding[] = []
    for (const source of topology.eventSources.concat(topology.commandSource ?? [])) {
      if (withholds(source)) continue
      const isFirst = !streaks.has(source)
      streaks.set(source, streaks.get(source) ?? 0)
      const readers = (await topology.countReaders?.(source, stopping)) ?? 0
      const others = isFirst ? readers : readers - 1
      const peers = others > 0 ? (await findPeers()).filter(({ groups }) => groups?.length !== 0).length : 0
      const streak = others > peers ? (streaks.get(source) ?? 0) + 1 : 0
      streaks.set(source, streak)
      // What that reader has taken is still missing after it has stopped.
      if (streak >= checksToConfirm) await notes.set({ stream: source, fact: 'diverted', value: 1 })
      if (streak >= checksToConfirm || (isFirst && streak > 0 && peers === 0))
        findings.push({
          check: 'queues',
          severity: isFirst ? 'warning' : 'error',
          problem: `${source} has a reader that is not registered in this database. If it uses another database, each gets only some of the messages.`,
          remedy:
            'If it runs on a copy of this database, stop it, and replay what it has taken. Otherwise connect all instances of the service to one database, or give each database its own service name.',
        })
    }
    return findings
  }
}
