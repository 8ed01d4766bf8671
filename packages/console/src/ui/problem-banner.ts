import type { Finding } from '@litebus/operations'
import type { Service } from '../services.ts'
import type { Visit } from '../visit.ts'
import { link, notice, urlOf } from './components.ts'
import { tag, type Content } from './elements.ts'
import { counted } from './format.ts'

/** The findings of `doctor`. They cost too much for each refresh, so pages share them until a change or `maxAgeMs`. */
export function problemsOf(
  { operations, checked, inTime }: Service,
  { now }: Visit,
  maxAgeMs = 60_000,
): Promise<readonly Finding[]> {
  let last = checked.get(operations)
  if (last === undefined || Math.abs(now - last.at) >= maxAgeMs) {
    last = { at: now, findings: operations.doctor() }
    checked.set(operations, last)
    last.findings.catch(() => checked.delete(operations))
  }
  return inTime(last.findings)
}

/** Counts the problems, and quotes the first ones. Those of workers change too quickly to be quoted. */
export function problemBanner(all: readonly Finding[]): Content {
  const findings = all.filter(({ isUnchecked }) => isUnchecked !== true)
  const count = counted(findings.length, 'problem')
  return (
    findings.length > 0 &&
    notice(
      findings[0]?.severity === 'error' ? 'bad' : 'warning',
      tag('strong', link(urlOf('stalls'), count)),
      findings
        .filter(({ check }) => check !== 'workers')
        .slice(0, 3)
        .map(({ problem }) => tag('p', problem)),
    )
  )
}
