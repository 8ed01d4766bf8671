import { optional, type DefaultedRule } from '../util/options/option-rules.ts'
import { failureCategories, type FailureCategory } from './failure.ts'

/** The rule of an option that lists failure categories, with its default. */
export function categoriesRule(value: readonly FailureCategory[]): DefaultedRule {
  return optional.checked(
    optional.kind('list?', Object.freeze(value)),
    (checks, name, given: readonly FailureCategory[]) => {
      for (const category of new Set(given)) {
        checks.that(
          failureCategories.includes(category),
          `expected ${name} of the twelve categories, found ${category}`,
        )
      }
    },
  )
}
