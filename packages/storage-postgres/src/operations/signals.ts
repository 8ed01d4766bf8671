import type { SignalOutcome, WorkStore } from '@litebus/core/adapter'
import { signalCall, signalValues } from '../jobs/workflow-store.ts'
import type { Names } from '../sql/names.ts'
import { audit } from './action-log.ts'
import type { Write } from './actions.ts'

/** Creates the signals of operators. */
export function createAuditedSignals(write: Write, names: Names): Pick<WorkStore, 'signal'> {
  return {
    signal: (signal, note) =>
      write(async (run) => {
        const [[outcome] = []] = await run(`select ${signalCall(names.inbox)}`, signalValues(signal))
        if (outcome === 'sent')
          await audit(run, names, {
            ...note,
            action: 'runNow',
            signal: signal.name,
            axis: 'inbox',
            messageIds: [signal.jobId],
          })
        return outcome as SignalOutcome
      }),
  }
}
