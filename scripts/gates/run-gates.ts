import { spawn } from 'node:child_process'
import { constants, setPriority } from 'node:os'
import type { Gate, GateResult } from './gate.ts'
import { jestCounts } from './jest-counts.ts'

type Print = (text: string) => void

/** Starts gates in their order, all of them even if one fails, and prints their output as it arrives. */
export async function runGates(gates: readonly Gate[], print: Print): Promise<readonly GateResult[]> {
  const results: GateResult[] = []
  const running: Promise<void>[] = []
  const run = async (gate: Gate): Promise<void> => {
    const broken = (gate.needs ?? []).filter((need) =>
      results.some(({ name, failed }) => name === need && failed > 0),
    )
    results.push(broken.length > 0 ? unrun(gate, broken) : await runGate(gate, print))
  }
  for (const gate of gates) {
    if (gate.inBackground === true) running.push(run(gate))
    else await run(gate)
  }
  await Promise.all(running)
  return results
}

function unrun({ name }: Gate, broken: readonly string[]): GateResult {
  return {
    name,
    seconds: 0,
    passed: 0,
    failed: 1,
    output: `NOT RUN: ${name}: needs ${broken.join(', ')}\n`,
  }
}

async function runGate(gate: Gate, print: Print): Promise<GateResult> {
  print(`--- ${gate.name}\n`)
  const started = performance.now()
  const { succeeded, output } = await execute(gate, print)
  const seconds = (performance.now() - started) / 1000
  const counts =
    gate.jestResults === undefined
      ? { passed: succeeded ? 1 : 0, failed: succeeded ? 0 : 1 }
      : await jestCounts(gate.jestResults, succeeded)
  return { name: gate.name, seconds, output, ...counts }
}

interface Execution {
  readonly succeeded: boolean
  readonly output: string
}

/* `close` and not `exit`: the output is whole only then. A program that cannot be started is a failed gate. */
function execute({ command, args, environment, inBackground }: Gate, print: Print): Promise<Execution> {
  return new Promise((resolve) => {
    const child = spawn(command, args, {
      env: { ...process.env, ...environment },
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    if (inBackground === true && child.pid !== undefined)
      setPriority(child.pid, constants.priority.PRIORITY_LOW)
    let output = ''
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        output += text
        print(text)
      })
    }
    child.once('error', (error) => {
      resolve({
        succeeded: false,
        output: `NOT RUN: expected to start ${command}, found: ${error.message}\n`,
      })
    })
    child.once('close', (code) => {
      resolve({ succeeded: code === 0, output })
    })
  })
}
