pd-toolkit includes the libraries below, unmodified, in lib/pd-toolkit. The license and notice files
that a library provides are in the META-INF directory of its jar. A packaged Java runtime has its own
in lib/pd-toolkit/runtime/legal.
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>

${library.name!library.artifactId} (${library.groupId}:${library.artifactId}:${library.version})
<#list library.licenses as license>
  License: ${license.name}<#if license.url??>, ${license.url}</#if>
</#list>
</#list>
