/** A Jest reporter that runs before the default one, so that the result of a group names its package instead of a cache file. */
export default class GroupNames {
  onTestFileResult(test, result) {
    if (test.folder !== undefined) result.testFilePath = test.folder
  }
}
