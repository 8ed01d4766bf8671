/** How soon a ready message is leased, compared with the others of its group. */
export type Priority = 'high' | 'normal' | 'low'

/** All priorities, highest first. */
export const priorities: readonly Priority[] = ['high', 'normal', 'low']
