<?xml version="1.0" encoding="UTF-8"?>
<Signature>
  <Version>1</Version>
  <RelatedEBD><EBDID>10433112300000001030101010000000000010007</EBDID></RelatedEBD>
  <CertSN>01</CertSN>
  <SignatureAlgorithm>SM2-SM3</SignatureAlgorithm>
  <SignatureValue>MEUCIFu3M8Dx6pB2eui3yiKUHn6Skrc7pBYnzLJmDr5odDXJAiEAzoHp9ZO1Zk4ANpxBGnxOAoJ6
1P6PGODLPfIGkrrkyWM=</SignatureValue>
</Signature>
