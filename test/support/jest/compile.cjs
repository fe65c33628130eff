// @swc/jest, with a cache that projects can share. Its own cache key has a project's settings, which do not affect the result.
const swc = require('@swc/jest');

module.exports = {
  createTransformer() {
    const transformer = swc.createTransformer();
    return {
      ...transformer,
      getCacheKey: (source, file, options) =>
        transformer.getCacheKey(source, file, { ...options, configString: '' }),
    };
  },
};
