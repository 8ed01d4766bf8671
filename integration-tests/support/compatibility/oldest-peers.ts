import { previousRelease, releases } from './release-checkout.ts'
import { forPreviousRelease, upgraded } from './upgrade-steps.ts'

/**
 * The oldest release that starts on the current schema of each storage, and how an earlier program is adapted to it. On MySQL, a
 * release accepts only the next version of its schema.
 */
export const oldestPeers = {
  postgres: { commit: previousRelease, adapt: forPreviousRelease },
  mysql: { commit: releases.fourteenth, adapt: upgraded },
}
