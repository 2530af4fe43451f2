<?xml version="1.0" encoding="UTF-8"?>
<alert xmlns="http://com.icss.amp">
  <identifier>33112341600000_20260618101500</identifier>
  <sender>遂昌县气象台</sender>
  <senderCode>33112341600000</senderCode>
  <sendTime>2026-06-18 10:16:00+08:00</sendTime>
  <status>Actual</status>
  <msgType>Update</msgType>
  <scope>Public</scope>
  <code>
    <method><methodName>SPEAKER</methodName><message>各位村民，请远离溪边。</message></method>
    <method><methodName>SMS</methodName><message/></method>
  </code>
  <secClassification>None</secClassification>
  <references>33112341600000_20260618070000</references>
  <info>
    <eventType>11B03</eventType>
    <urgency>Unknown</urgency>
    <severity>Yellow</severity>
    <certainty>Unknown</certainty>
    <expires>2026-06-18 16:00:00+08:00</expires>
    <senderName>遂昌县气象台值班员</senderName>
    <headline>遂昌县气象台发布暴雨黄色预警</headline>
    <description>六小时雨量将达50毫米。</description>
    <area>
      <areaDesc>遂昌县两镇</areaDesc>
      <polygon/>
      <circle>28.6,119.27 3000</circle>
      <geocode>331123100000，331123102000</geocode>
    </area>
  </info>
</alert>
