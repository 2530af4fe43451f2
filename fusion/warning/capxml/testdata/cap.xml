<?xml version="1.0" encoding="UTF-8"?>
<alert xmlns="urn:oasis:names:tc:emergency:cap:1.2">
  <identifier>coast-7</identifier>
  <sender>office@example.org</sender>
  <sent>2026-08-09T14:00:00+08:00</sent>
  <status>Actual</status>
  <msgType>Update</msgType>
  <scope>Public</scope>
  <references>office@example.org,coast-6,2026-08-09T02:00:00-00:00</references>
  <info>
    <language>zh-CN</language>
    <category>Met</category>
    <event>台风</event>
    <responseType>Evacuate</responseType>
    <urgency>Immediate</urgency>
    <severity>Extreme</severity>
    <certainty>Likely</certainty>
    <eventCode>
      <valueName>eventType</valueName>
      <value>11B01</value>
    </eventCode>
    <effective>2026-08-09T14:00:00+08:00</effective>
    <onset>2026-08-09T18:00:00+08:00</onset>
    <expires>2026-08-10T06:00:00+08:00</expires>
    <senderName>温岭市气象台</senderName>
    <headline>台风红色预警</headline>
    <description>沿海风力可达14级。</description>
    <instruction>海塘外人员立即转移。</instruction>
    <web>https://example.org/warnings?id=7&amp;lang=zh</web>
    <parameter>
      <valueName>message:SMS</valueName>
      <value>台风红色预警，请立即转移。</value>
    </parameter>
    <area>
      <areaDesc>温岭沿海</areaDesc>
      <polygon>28.2,121.3 28.2,121.7 28.5,121.7 28.2,121.3</polygon>
      <circle>28.3,121.6 2.5</circle>
      <geocode>
        <valueName>CPEAS Geographic Code</valueName>
        <value>331081000000</value>
      </geocode>
    </area>
  </info>
</alert>
