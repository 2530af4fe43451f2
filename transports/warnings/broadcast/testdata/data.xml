<?xml version="1.0" encoding="UTF-8"?>
<EBD>
  <EBDVersion>1.0</EBDVersion>
  <EBDID>10433112300000001030101010000000000010007</EBDID>
  <EBDType>EBM</EBDType>
  <SRC>
    <EBRID>43311230000000103010101</EBRID>
  </SRC>
  <DEST>
    <EBRID>43311230000000101010101</EBRID>
  </DEST>
  <EBDTime>2026-06-19 00:30:00</EBDTime>
  <EBM>
    <EBMVersion>1</EBMVersion>
    <EBMID>43311230000000103010101202606190007</EBMID>
    <MsgBasicInfo>
      <MsgType>1</MsgType>
      <SenderName>遂昌县气象台</SenderName>
      <SenderCode>43311230000000103010101</SenderCode>
      <SendTime>2026-06-19 00:29:00</SendTime>
      <EventType>11B03</EventType>
      <Severity>1</Severity>
      <StartTime>2026-06-19 00:29:00</StartTime>
      <EndTime>2026-06-19 03:30:00</EndTime>
    </MsgBasicInfo>
    <MsgContent>
      <LanguageCode>zho</LanguageCode>
      <MsgTitle>暴雨红色预警</MsgTitle>
      <MsgDesc>各位村民，请立即转移。</MsgDesc>
      <AreaCode>331123100000,331123102000</AreaCode>
    </MsgContent>
    <Dispatch>
      <LanguageCode>zho</LanguageCode>
      <EBRPS>
        <EBRID>43311230000000101010101</EBRID>
      </EBRPS>
    </Dispatch>
  </EBM>
</EBD>
