import { defaultGroup } from '@litebus/core/internal'

/** The name of a group in SQL, where the default group is the empty string. */
export function storedGroup(group: string = defaultGroup): string {
  return group === defaultGroup ? '' : group
}
