import { stayMs } from '../../../packages/bus/src/features/local-jobs.ts'

/** Lets parents stay in their slots for seconds, so that the speed of the machine does not decide whether their children end in time. */
export async function withPatientParents<T>(work: () => Promise<T>): Promise<T> {
  const before = { ...stayMs }
  Object.assign(stayMs, { idle: 2000, longest: 5000 })
  return work().finally(() => Object.assign(stayMs, before))
}
