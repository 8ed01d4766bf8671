import { expect, it } from '@jest/globals'
import { verdictsOf } from '../../../support/workflows/changes/deploy.ts'

/*
 * The columns are the `positions` of `releases.ts`. Whether a job is harmed is not written here: `verdictsOf` finds that
 * out by deploying the change. `#` is a harmed job that the check has reported, `M` one that it has missed, and `F` a
 * false alarm. The manual lists the kinds of `M` and `F`.
 */
const table = `
nothing                                  . . . . . . . . . . .
refactor into helpers                    . . . . . . . . . . .
change an option                         . . . . . . . . . . .
append a step                            . . . . . . . . . . .
await a lookup outside steps             . . . . . . . . . . .
guarded rename                           . . . . . . . . . . .
guarded insert                           . . . . . . . . . . .
guarded removal                          . . . . . . . . . . .
new version with upcaster                . . . . . . . . . . .
optional payload field                   . . . . . . . . . . .
make sequential steps parallel           . . . . . . . . . . .
make parallel steps sequential           . . . . . . . . . . .
rename charge                            . M # # # # # # # # F
rename charge, onChange wait             . M # # # # # # # # #
rename a late step                       . . . . . . . . . # .
rename a parallel step                   . . . . . . . # # # F
rename a cleanup step                    . . . . . . . . . . #
rename the sleep                         . . . . . # # F F F F
rename the receive                       . . . . . . . F # # F
rename the child step                    . . . . . . . . # # .
rename the sleep of a race               . . . . . . . . . # .
split a step                             . . . . . . . . . # .
name loop steps by index                 . . . . . # # # # # F
drop a guard early                       . M # # # # # # # # F
insert before charge                     . M # # # # # # # # F
insert after the sleep                   . . . . . . . # # # F
add a parallel branch                    . . . . . . . F # # F
widen a condition                        . M # # # # # # # # F
remove a step                            . . . . . F F F F F F
remove a step, onChange wait             . . . . . # # # # # #
remove the sleep                         . . . . . F F F F F F
swap two steps                           . F . F . . . . . . .
move a step past the sleep               . . . . . F F . . . .
new value shape, read in the function    . . # . # # # # # # #
required payload field                   # . . . . . . . . . .
new version without upcaster             # # # # # # # # # # #
replace the child contract               . . . . . . . . # # .
turn a step into a child                 . . . . . # # # # # #
remove the handler                       M # # # # # # # # # #
replace by a plain handler               M # # # # # # # # # #
lower the revision                       . # # # # # # # # # #
rename the signal contract               . . . . . . M M # # .
new value shape, read in a later step    . . M . M M M M M M .
rename the handler                       . M M M . . . . . . .
stricter signal schema                   . . . . . . M . . . .
change the batch size of a loop          . . . . M . . . . . .`

it('the check reports the jobs that a deployment really harms', async () => {
  const rows = table.trim().split('\n')
  // The changes are deployed side by side, since the engine waits a real second for each missing call.
  const found = rows.map(async (row) => row.slice(0, 41) + (await verdictsOf(row.slice(0, 41).trim())))
  expect(await Promise.all(found)).toEqual(rows)
}, 600_000)
