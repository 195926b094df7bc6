const apache = (holder) => `Copyright ${holder}. Licensed under the Apache License, Version 2.0:
https://www.apache.org/licenses/LICENSE-2.0`;

const mit = (holder) => `Copyright (c) ${holder}

Permission is hereby granted, free of charge, to any person obtaining a copy of this software and associated
documentation files (the "Software"), to deal in the Software without restriction, including without limitation the
rights to use, copy, modify, merge, publish, distribute, sublicense, and/or sell copies of the Software, and to permit
persons to whom the Software is furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in all copies or substantial portions of the
Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR IMPLIED, INCLUDING BUT NOT LIMITED TO THE
WARRANTIES OF MERCHANTABILITY, FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE AUTHORS OR
COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR
OTHERWISE, ARISING FROM, OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN THE SOFTWARE.`;

const aws = apache('Amazon.com, Inc. or its affiliates');

/** Notices that a library's tarball should contain, but does not. Each follows its README, repository or manifest. */
export const missingNotices = {
  '@aws-sdk/credential-provider-http': aws,
  '@aws-sdk/credential-provider-login': aws,
  '@aws-sdk/nested-clients': aws,
  '@cfworker/json-schema': mit('2020 Jeremy Danyow'),
  etcd3: `The .proto files of this package are part of etcd.\n${apache('The etcd Authors')}`,
  imurmurhash: mit('2013 Gary Court, Jens Taylor'),
};
