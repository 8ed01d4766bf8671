import { json as toJson, plain } from '../terminal.ts'
import type { Invocation } from './invocation.ts'

/** Prints the findings with their remedies, and returns whether there are none. */
export async function doctor({ operations, terminal, json }: Invocation): Promise<boolean> {
  const findings = await operations.doctor()
  const paragraphs = findings.map(({ severity, check, problem, remedy }) =>
    [`${severity} (${check}): ${problem}`, ...remedy.split('\n')].map((line) => plain(line)).join('\n  '),
  )
  terminal.out(json ? toJson({ findings }) : paragraphs.join('\n\n') || 'No problems found.')
  if (!json && findings.length === 0 && (await operations.overview()).instances === 0)
    terminal.err('No instance is running, so the pooler, retention and queues were not checked.')
  return findings.length === 0
}
