import { describeReleasedTypes, laterReleases } from '../../../support/compatibility/later-releases.ts'

describeReleasedTypes(laterReleases.slice(-1))
