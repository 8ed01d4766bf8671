/* `pnpm lint:workflows`: runs actionlint. Like a missing service, a missing actionlint fails only under CI. */
import { spawnSync } from 'node:child_process'

const { error, status } = spawnSync('actionlint', { stdio: 'inherit' })
if (error === undefined) process.exitCode = status ?? 1
else {
  console.error(`NOT RUN: workflow check: install actionlint (${error.message})`)
  if (process.env.CI === 'true') process.exitCode = 1
}
